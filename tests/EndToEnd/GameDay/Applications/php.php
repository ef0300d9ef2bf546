<?php
// PHP's own sessions with the handler of phpredis, and the defaults of both.
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', 'tcp://' . getenv('STORE'));

session_start();
if ($_SERVER['REQUEST_URI'] === '/login') {
    $_SESSION['user'] = $_POST['user'];
} elseif ($_SERVER['REQUEST_URI'] === '/logout') {
    $_SESSION = [];
    session_destroy();
}

echo isset($_SESSION['user']) ? "Hello, {$_SESSION['user']}. Items in your cart: 0." : 'Log in';
