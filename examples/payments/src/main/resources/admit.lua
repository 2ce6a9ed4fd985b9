-- SPDX-License-Identifier: Apache-2.0
-- Decides whether a request may go to the ledger. All three keys have the payer as their hash tag.
local rate, claim, velocity = unpack(KEYS)
local body, cents = ARGV[1], tonumber(ARGV[2])

local REQUESTS_PER_SECOND = 20
local PAYMENTS_PER_MINUTE = 30
local CENTS_PER_MINUTE = 5000000
-- After this time, a duplicate may take over from a request that has crashed.
local CLAIM_MS = 2000
local KEEP_SECONDS = 86400

local requests = redis.call('INCR', rate)
if requests == 1 then redis.call('PEXPIRE', rate, 1000) end
if requests > REQUESTS_PER_SECOND then return {'RATE_LIMITED'} end

local time = redis.call('TIME')
local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
local firstBody, untilMs, reply = unpack(redis.call('HMGET', claim, 'body', 'untilMs', 'reply'))
if firstBody then
  if firstBody ~= body then return {'KEY_REUSED'} end
  if reply then return {'ANSWERED', reply} end
  if nowMs < tonumber(untilMs) then return {'IN_PROGRESS'} end
else
  -- Only the first request of a payment counts towards the fraud limits.
  local count, sum = unpack(redis.call('HMGET', velocity, 'count', 'cents'))
  count, sum = (count or 0) + 1, (sum or 0) + cents
  if count > PAYMENTS_PER_MINUTE or sum > CENTS_PER_MINUTE then return {'SUSPICIOUS'} end
  redis.call('HSET', velocity, 'count', count, 'cents', sum)
  if count == 1 then redis.call('EXPIRE', velocity, 60) end
end
redis.call('HSET', claim, 'body', body, 'untilMs', nowMs + CLAIM_MS)
redis.call('EXPIRE', claim, KEEP_SECONDS)
return {'ADMITTED'}
