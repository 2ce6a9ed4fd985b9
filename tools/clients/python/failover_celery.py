# SPDX-License-Identifier: Apache-2.0
"""Celery by URL, with default settings: the task for its workers, and a producer. See runner/one_shard.py."""

import os

from celery import Celery

from failover import produce, queue_of, record

app = Celery("tasks", broker=os.environ["REDIS_URL"])
task = app.task(name="record")(record)

if __name__ == "__main__":
    produce(lambda number: task.apply_async([number], queue=queue_of(number)))
