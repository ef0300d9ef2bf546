<?php
// See ../README.md. As for a page, each word gets a new client.
require 'Predis/Autoloader.php';
Predis\Autoloader::register();
$sentinels = array_map(fn ($port) => "tcp://127.0.0.1:$port", array_slice($argv, 2));
$options = ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => ['password' => $argv[1]]];

while ($word = trim(fgets(STDIN))) {
    while (true) {
        try {
            $redis = new Predis\Client($sentinels, $options);
            $before = $redis->get('word');
            $redis->set('word', $word);
            break;
        } catch (Predis\PredisException $error) {
            echo $error->getMessage(), "\n";
            usleep(200_000);
        }
    }
    echo "$word after $before\n";
}
