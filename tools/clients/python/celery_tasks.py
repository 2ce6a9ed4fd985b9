# SPDX-License-Identifier: Apache-2.0
"""Tasks with Celery, done by a worker process: Redis is both its broker and where it keeps results.

Celery does not support Redis Cluster: it speaks to one node and does not follow redirections.
"""

from celery import Celery, group

from server import URL, background, check, working

app = Celery("tasks", broker=f"{URL}/0", backend=f"{URL}/0")


@app.task(name="double", bind=True, max_retries=5)
def double(self, n):
    if n % 10 == 0 and self.request.retries < 1:
        raise self.retry(countdown=0)
    return 2 * n


def main():
    tasks = 0
    with background("celery", "-A", "celery_tasks", "--quiet", "worker", "--pool", "threads", "--concurrency", "4", "--loglevel", "CRITICAL"):
        while working("celery"):
            results = group(double.s(n) for n in range(30)).apply_async().get(timeout=60)
            check(results == [2 * n for n in range(30)], "all results are right")
            tasks += 30
    print(f"{tasks} tasks in groups of 30, some of them retried")


# The worker imports this file as well, for the task.
if __name__ == "__main__":
    main()
