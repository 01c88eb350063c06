"""Usage: celery_app.py TRANSPORT_OPTIONS ROLE. See package app."""

import json
import os
import sys
import time

from celery import Celery
from redis import Redis

url = "redis://" + os.environ["REDIS"]
redis = Redis.from_url(url)
app = Celery(broker=url)
app.conf.update(task_acks_late=True, broker_transport_options=json.loads(sys.argv[1]))


@app.task(name="job", bind=True)
def job(task, kind):
    if kind == "fail":
        raise task.retry(countdown=45)
    while not redis.exists("release"):
        time.sleep(0.2)


if sys.argv[2] == "work":
    app.worker_main(["worker", "--concurrency=8", "--queues=mail,reports,other"])
else:
    for line in sys.stdin:
        _, queue, kind, delay, priority = line.split()
        job.apply_async([kind], queue=queue, countdown=int(delay), priority=int(priority))
        print("ok", flush=True)
