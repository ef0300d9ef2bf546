<?php
// Sessions with the locks of phpredis. A request waits for the lock as long as it takes.
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', 'tcp://' . getenv('STORE') . '?database=2');
ini_set('session.use_strict_mode', '1');
ini_set('redis.session.locking_enabled', '1');
ini_set('redis.session.lock_retries', '-1');
ini_set('redis.session.lock_wait_time', '10000');
ini_set('redis.session.lock_expire', '600');

// phpredis reports a lock that it could not take or release as a warning or a notice.
set_error_handler(fn (int $level, string $message) => throw new ErrorException($message));

session_start();
switch ($_SERVER['REQUEST_URI']) {
    case '/login':
        session_regenerate_id(true);
        $_SESSION = ['user' => $_POST['user'], 'items' => 0];
        break;
    case '/add':
        usleep(20_000); // without a lock, parallel requests now overwrite each other
        $_SESSION['items']++;
        break;
    case '/logout':
        $_SESSION = [];
        session_destroy();
        break;
}
session_write_close();

echo isset($_SESSION['user']) ? "Hello, {$_SESSION['user']}. Items in your cart: {$_SESSION['items']}." : 'Log in';
