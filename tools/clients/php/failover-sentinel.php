<?php

// SPDX-License-Identifier: Apache-2.0
// Predis or phpredis in Sentinel mode. Each round connects again, as a web request does. See runner/sentinels.py.

declare(strict_types=1);

$sentinels = explode(',', getenv('SENTINELS'));
$key = getenv('KEY');

// Predis sends a read to a replica by default, unless the request has written before.
$predis = function (int $number) use ($sentinels, $key): void {
    require_once 'Predis/Autoloader.php';
    static $registered = false;
    if (!$registered) {
        Predis\Autoloader::register();
        $registered = true;
    }
    $redis = new Predis\Client(
        array_map(fn (string $address): string => "tcp://$address", $sentinels),
        ['replication' => 'sentinel', 'service' => 'mymaster']
    );
    if (getenv('READS') === 'replica') {
        $redis->getConnection()->switchToSlave();
    }
    $redis->get($key);
    $redis->sadd('done', [$number]);
};

// phpredis only asks a Sentinel; the application chooses the node.
$ask = function (Closure $question) use ($sentinels): Redis {
    foreach ($sentinels as $address) {
        [$host, $port] = explode(':', $address);
        try {
            $sentinel = version_compare(phpversion('redis'), '6', '<')
                ? new RedisSentinel($host, (int) $port)
                : new RedisSentinel(['host' => $host, 'port' => (int) $port]);
            $node = $question($sentinel);
        } catch (RedisException) {
            continue;
        }
        if ($node) {
            $redis = new Redis();
            $redis->connect($node[0], (int) $node[1]);
            return $redis;
        }
    }
    throw new RuntimeException('no Sentinel names a node');
};
$replica = function (RedisSentinel $sentinel): ?array {
    $up = array_filter($sentinel->slaves('mymaster') ?: [], fn (array $node): bool => $node['flags'] === 'slave');
    $node = $up ? $up[array_rand($up)] : null;
    return $node ? [$node['ip'], $node['port']] : null;
};
$phpredis = function (int $number) use ($ask, $replica, $key): void {
    $primary = $ask(fn (RedisSentinel $sentinel): mixed => $sentinel->getMasterAddrByName('mymaster'));
    (getenv('READS') === 'replica' ? $ask($replica) : $primary)->get($key);
    if ($primary->sAdd('done', $number) === false) {
        throw new RuntimeException((string) $primary->getLastError());
    }
};

$round = ['predis' => $predis, 'phpredis' => $phpredis][$argv[1]];
for ($number = 0;; $number++) {
    try {
        $round($number);
        echo "accepted $number\n";
    } catch (Throwable $error) {
        echo 'error ', $error->getMessage(), "\n";
    }
    usleep(1000 * (int) getenv('PAUSE_MS'));
}
