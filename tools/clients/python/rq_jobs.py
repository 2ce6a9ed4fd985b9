# SPDX-License-Identifier: Apache-2.0
"""Background jobs with RQ, done by a worker process.

RQ does not support Redis Cluster: its worker refuses a client for clusters.
"""

import operator
import time

from rq import Queue

from server import CLUSTERED, URL, background, check, connect, working

client = "redis.cluster.RedisCluster" if CLUSTERED else "redis.Redis"
queue = Queue("default", connection=connect())
jobs = 0
with background("rq.cli", "worker", "--quiet", "--worker-class", "rq.SimpleWorker", "--connection-class", client, "--url", URL) as worker:
    while working("rq:queue:default"):
        batch = [queue.enqueue(operator.mul, n, 2) for n in range(20)]
        for n, job in enumerate(batch):
            while not job.get_status().name == "FINISHED":
                check(worker.poll() is None, "the worker runs")
                time.sleep(0.005)
            check(job.return_value() == 2 * n, f"result of job {n}")
        jobs += len(batch)
print(f"{jobs} jobs, each with its result")
