# SPDX-License-Identifier: Apache-2.0
"""RQ by URL, with default settings: the producer. See runner/one_shard.py."""

import os

from redis import Redis
from rq import Queue

from failover import produce, queue_of, record

connection = Redis.from_url(os.environ["REDIS_URL"])
produce(lambda number: Queue(queue_of(number), connection=connection).enqueue(record, number))
