<?php
// Laravel's sessions, throttles, locks and tags on two machines, whose ports are the arguments.
error_reporting(E_ERROR);
require "Illuminate/autoload.php";

use Illuminate\Cache\{RateLimiter, RedisStore, Repository};
use Illuminate\Container\Container;
use Illuminate\Redis\{Limiters\DurationLimiter, RedisManager};
use Illuminate\Session\{CacheBasedSessionHandler, Store};

$redis = array_map(fn ($port) => new RedisManager(new Container, "phpredis", [
    "options" => ["prefix" => "app_"],
    "default" => ["host" => "127.0.0.1", "port" => (int) $port],
]), array_slice($argv, 1));
$caches = array_map(fn ($each) => new Repository(new RedisStore($each, "cache")), $redis);
[$a, $b] = $caches;

$session = new Store("session", new CacheBasedSessionHandler($a, 120));
$session->put("user", "ada");
$session->save();
$resumed = new Store("session", new CacheBasedSessionHandler($b, 120), $session->getId());
$resumed->start();

$logins = $requests = 0;
for ($n = 0; $n < 20; $n++) {
    $limiter = new RateLimiter($caches[$n % 2]);
    if (!$limiter->tooManyAttempts("login", 5) && $limiter->hit("login", 600)) $logins++;
    if ((new DurationLimiter($redis[$n % 2]->connection(), "api", 3, 600))->acquire()) $requests++;
}

$lock = $a->lock("order", 60);
$locks = [$lock->get(), $b->lock("order", 60)->get(), $lock->release(), $b->lock("order", 60)->get()];

$a->tags(["products"])->put("price", "old", 600);
$tagged = [$b->tags(["products"])->get("price")];
$b->tags(["products"])->flush();
$tagged[] = $a->tags(["products"])->get("price");

$user = $resumed->get("user");
echo json_encode(compact("user", "logins", "requests", "locks", "tagged"));
