# SPDX-License-Identifier: Apache-2.0
# frozen_string_literal: true

# redis-client in Sentinel mode. See runner/sentinels.py.
require 'redis_client'

def connect(role)
  sentinels = ENV.fetch('SENTINELS').split(',').map do |address|
    host, port = address.split(':')
    { host: host, port: port.to_i }
  end
  RedisClient.sentinel(name: 'mymaster', sentinels: sentinels, role: role).new_client
end

$stdout.sync = true
primary = connect(:master)
reader = ENV.fetch('READS') == 'replica' ? connect(:replica) : primary
0.step do |number|
  begin
    reader.call('GET', ENV.fetch('KEY'))
    primary.call('SADD', 'done', number)
    puts "accepted #{number}"
  rescue StandardError => e
    puts "error #{e.inspect}"
  end
  sleep ENV.fetch('PAUSE_MS').to_i / 1000.0
end
