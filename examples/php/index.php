<?php
try {
    $hasSession = session_start(); // false if the store's port is closed
} catch (RedisException) { // an error reply or a timeout
    $hasSession = false;
}

if (!$hasSession) {
    header_remove('Set-Cookie'); // strict mode replaces the user's session id, which is still good
    http_response_code(503);
    exit('Please try again in a minute.');
}

if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    switch ($_SERVER['REQUEST_URI']) {
        case '/login':
            session_regenerate_id(true); // a new id: somebody else may know the old one
            $_SESSION = ['user' => $_POST['user'], 'items' => 0];
            break;
        case '/add':
            $_SESSION['items']++;
            break;
        case '/logout':
            session_destroy();
            break;
    }
    header('Location: /', true, 303);
    exit;
}
?>
<?php if (isset($_SESSION['user'])): ?>
<p>Hello, <?= htmlspecialchars($_SESSION['user']) ?>. Items in your cart: <?= $_SESSION['items'] ?>.</p>
<form method="post" action="/add"><button>Add an item</button></form>
<form method="post" action="/logout"><button>Log out</button></form>
<?php else: ?>
<form method="post" action="/login"><input name="user" required><button>Log in</button></form>
<?php endif ?>
