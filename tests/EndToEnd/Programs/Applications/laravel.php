<?php
// Laravel with sessions in database 0 and its cache in database 1, as in a new Laravel project. With SETUP=usual, logins have no limit.
// With SETUP=locks, each page also locks its session. With SECRET, the cookie is encrypted.
use Illuminate\Http\Request;
use Illuminate\Support\Facades\{Cache, Facade, Route};

require 'Illuminate/autoload.php';

[$host, $port] = explode(':', getenv('STORE'));
$app = new Illuminate\Foundation\Application(getcwd());
$app->instance('config', new Illuminate\Config\Repository([
    'database' => ['redis' => [
        'client' => 'phpredis',
        'default' => ['url' => getenv('STORE_URL') ?: null, 'host' => $host, 'port' => $port, 'password' => getenv('STORE_PASSWORD'), 'database' => 0],
        'cache' => ['url' => getenv('STORE_URL') ?: null, 'host' => $host, 'port' => $port, 'password' => getenv('STORE_PASSWORD'), 'database' => 1],
    ]],
    'cache' => [
        'default' => 'redis',
        'prefix' => 'cache',
        'stores' => ['redis' => ['driver' => 'redis', 'connection' => 'cache', 'lock_connection' => 'default']],
    ],
    'session' => [
        'driver' => 'redis',
        'connection' => 'default',
        'lifetime' => 120,
        'expire_on_close' => false,
        'lottery' => [0, 1],
        'cookie' => 'session',
        'path' => '/',
        'domain' => null,
    ],
]));
Facade::setFacadeApplication($app);
$app->register(Illuminate\Redis\RedisServiceProvider::class);
$app->register(Illuminate\Cache\CacheServiceProvider::class);
$app->register(Illuminate\Session\SessionServiceProvider::class);
$app->instance('request', $request = Request::capture());
$app->boot();

function page(): string
{
    return session()->has('user') ? sprintf('Hello, %s. Items in your cart: %d.', session('user'), session('items')) : 'Log in';
}

$middleware = [Illuminate\Session\Middleware\StartSession::class];
if (getenv('SECRET')) {
    $app->instance('encrypter', new Illuminate\Encryption\Encrypter(getenv('SECRET'), 'AES-256-CBC'));
    array_unshift($middleware, Illuminate\Cookie\Middleware\EncryptCookies::class);
}

Route::middleware($middleware)->group(function () {
    $home = Route::get('/', fn () => page());
    if (getenv('SETUP') === 'locks') {
        $home->block(600, 2);
    }

    Route::post('/login', function (Request $request) {
        session()->regenerate(true);
        session(['user' => $request->input('user'), 'items' => 0]);
        return page();
    })->middleware(in_array(getenv('SETUP'), ['usual', 'locks']) ? [] : Illuminate\Routing\Middleware\ThrottleRequests::class . ':5,60'); // five in an hour

    Route::post('/add', function () {
        usleep(20_000); // without a lock, parallel requests now overwrite each other
        session()->increment('items');
        return page();
    })->block(600, 600);

    Route::post('/slow', function () {
        session(['slow' => stream_get_contents(fsockopen('127.0.0.1', getenv('GATE')))]); // until the test hangs up
        return page();
    });

    Route::post('/clear-cache', function () {
        Cache::flush();
        return page();
    });

    Route::post('/logout', function () {
        session()->invalidate();
        return page();
    });
});

try {
    $app['router']->dispatch($request)->send();
} catch (Illuminate\Http\Exceptions\ThrottleRequestsException $tooMany) {
    http_response_code($tooMany->getStatusCode());
}
