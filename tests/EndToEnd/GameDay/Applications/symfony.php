<?php
// Symfony with its own Redis session handler, and its defaults.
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
$_SERVER['REDIS_URL'] = 'redis://' . getenv('STORE_LOGIN') . getenv('STORE');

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
            $session->set('user', $request->request->get('user'));
        } elseif ($button === 'slow') {
            $session->set('slow', microtime() . stream_get_contents(fsockopen('127.0.0.1', getenv('GATE')))); // until the test hangs up
        } elseif ($button === 'logout') {
            $session->invalidate();
        }

        return new Response($session->has('user') ? "Hello, {$session->get('user')}. Items in your cart: 0." : 'Log in');
    }

    protected function configureContainer(ContainerConfigurator $container): void
    {
        $container->extension('framework', [
            'secret' => 'only for tests',
            'session' => ['handler_id' => '%env(REDIS_URL)%', 'storage_factory_id' => 'session.storage.factory.native'],
        ]);
    }

    protected function configureRoutes(RoutingConfigurator $routes): void
    {
        $routes->add('page', '/{button}')->controller('kernel::page')->defaults(['button' => '']);
    }
}

(new Site('prod', false))->handle(Request::createFromGlobals())->send();
