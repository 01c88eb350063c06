"""Usage: rq_app.py ROLE. See package app."""

import os
import sys
import time
from datetime import timedelta

from redis import Redis
from rq import Queue, Retry, Worker, suspension

redis = Redis.from_url("redis://" + os.environ["REDIS"])


def job(kind):
    if kind == "fail":
        raise RuntimeError("planned failure")
    while not redis.exists("release"):
        # RQ runs a job in its own process group, which would outlive a killed worker.
        if os.getppid() != int(os.environ["WORKER_PID"]):
            os._exit(1)
        time.sleep(0.2)


def work():
    for _ in range(3):  # eight workers, because each runs one job
        os.fork()
    os.environ["WORKER_PID"] = str(os.getpid())
    Worker(["mail", "reports", "other"], connection=redis).work(with_scheduler=True, logging_level="CRITICAL")


def add(name, kind, delay, priority):
    queue, retry = Queue(name, connection=redis), Retry(5, interval=45)
    if int(delay):
        queue.enqueue_in(timedelta(seconds=int(delay)), "rq_app.job", kind, retry=retry)
    else:
        queue.enqueue("rq_app.job", kind, retry=retry, at_front=priority != "0")


def produce():
    for line in sys.stdin:
        command, *arguments = line.split()
        if command == "add":
            add(*arguments)
        elif command == "pause":
            suspension.suspend(redis)
        else:
            suspension.resume(redis)
        print("ok", flush=True)


if __name__ == "__main__":
    {"work": work, "produce": produce}[sys.argv[1]]()
