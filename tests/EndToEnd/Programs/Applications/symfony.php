<?php
// Symfony with a guard for older releases: the class SessionStore, and the imports before it. With SETUP=usual, it has Symfony's own.
namespace App;

use Symfony\Bundle\FrameworkBundle\FrameworkBundle;
use Symfony\Bundle\FrameworkBundle\Kernel\MicroKernelTrait;
use Symfony\Component\DependencyInjection\Loader\Configurator\ContainerConfigurator;
use Symfony\Component\HttpFoundation\{Request, Response};
use Symfony\Component\HttpKernel\Kernel;
use Symfony\Component\Routing\Loader\Configurator\RoutingConfigurator;

require 'Symfony/Bundle/FrameworkBundle/autoload.php';
if (Kernel::MAJOR_VERSION >= 6) {
    require_once 'Composer/InstalledVersions.php'; // Debian's autoloader leaves it out
}
$_SERVER['REDIS_URL'] = getenv('STORE_URL') ?: 'redis://' . getenv('STORE');

use Symfony\Component\Cache\Adapter\RedisAdapter;
use Symfony\Component\EventDispatcher\Attribute\AsEventListener;
use Symfony\Component\HttpFoundation\Session\Storage\Handler\RedisSessionHandler;
use Symfony\Component\HttpKernel\Event\ExceptionEvent;

#[AsEventListener]
final class SessionStore extends RedisSessionHandler
{
    public function __construct()
    {
        parent::__construct(RedisAdapter::createConnection($_SERVER['REDIS_URL'], ['lazy' => true]));
    }

    // After a failed read, PHP sends a new session id.
    public function __invoke(ExceptionEvent $event): void
    {
        if (session_status() !== PHP_SESSION_ACTIVE) {
            header_remove('Set-Cookie');
        }
    }
}

final class Site extends Kernel
{
    use MicroKernelTrait;

    public function registerBundles(): iterable
    {
        return [new FrameworkBundle()];
    }

    public function getProjectDir(): string
    {
        return getcwd();
    }

    public function page(Request $request, string $button): Response
    {
        $session = $request->getSession();
        $session->start();
        if ($button === 'login') {
            $session->migrate(true);
            $session->replace(['user' => $request->request->get('user'), 'items' => 0]);
        } elseif ($button === 'add') {
            $session->set('items', $session->get('items') + 1);
        } elseif ($button === 'logout') {
            $session->invalidate();
        }

        return new Response(
            $session->has('user') ? "Hello, {$session->get('user')}. Items in your cart: {$session->get('items')}." : 'Log in'
        );
    }

    protected function configureContainer(ContainerConfigurator $container): void
    {
        $handler = getenv('SETUP') === 'usual' ? $_SERVER['REDIS_URL'] : SessionStore::class;
        $container->extension('framework', [
            'secret' => 'only for tests',
            'session' => ['handler_id' => $handler, 'storage_factory_id' => 'session.storage.factory.native'],
        ]);
        if ($handler === SessionStore::class) {
            $container->services()->set(SessionStore::class)->autoconfigure();
        }
    }

    protected function configureRoutes(RoutingConfigurator $routes): void
    {
        $routes->add('page', '/{button}')->controller('kernel::page')->defaults(['button' => '']);
    }
}

(new Site('prod', false))->handle(Request::createFromGlobals())->send();
