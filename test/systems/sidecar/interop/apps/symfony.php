<?php
// Symfony's sessions and tagged cache on two machines, whose ports are the arguments.
error_reporting(E_ERROR);
require "Symfony/Component/Cache/autoload.php";
require "Symfony/Component/HttpFoundation/autoload.php";

use Symfony\Component\Cache\Adapter\RedisTagAwareAdapter;
use Symfony\Component\HttpFoundation\Session\Storage\Handler\RedisSessionHandler;

[$a, $b] = array_map(function ($port) {
    $redis = new Redis;
    $redis->connect("127.0.0.1", (int) $port);
    return $redis;
}, array_slice($argv, 1));

(new RedisSessionHandler($a))->write("id", "ada");
$user = (new RedisSessionHandler($b))->read("id");

$read = fn ($redis, $now) => (new RedisTagAwareAdapter($redis))->get("price", function ($item) use ($now) {
    $item->tag("product");
    return $now;
});
$tagged = [$read($a, "old"), $read($b, "new")];
(new RedisTagAwareAdapter($b))->invalidateTags(["product"]);
$tagged[] = $read($a, "new");

echo json_encode(compact("user", "tagged"));
