<?php
// PHP's own sessions with the handler of phpredis, and the defaults of both.
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', 'tcp://' . getenv('STORE') . (getenv('STORE_PASSWORD') ? '?auth=' . getenv('STORE_PASSWORD') : ''));
if (getenv('SETUP') === 'locks') {
    // A lock that is left outlasts the event, and fails all later pages of its user.
    ini_set('redis.session.locking_enabled', '1');
    ini_set('redis.session.lock_expire', '600');
    set_error_handler(fn ($level, $message) => throw new ErrorException($message));
}

if (getenv('SETUP') === 'strict') {
    ini_set('session.use_strict_mode', '1');
}

session_start();
if ($_SERVER['REQUEST_URI'] === '/login') {
    $_SESSION['user'] = $_POST['user'];
} elseif ($_SERVER['REQUEST_URI'] === '/slow') {
    $_SESSION['slow'] = microtime() . stream_get_contents(fsockopen('127.0.0.1', getenv('GATE'))); // until the test hangs up
} elseif ($_SERVER['REQUEST_URI'] === '/logout') {
    $_SESSION = [];
    session_destroy();
}

if (getenv('SETUP') === 'locks') {
    session_write_close(); // before the output, so that a failed save or release fails the page
}

echo isset($_SESSION['user']) ? "Hello, {$_SESSION['user']}. Items in your cart: 0." : 'Log in';
