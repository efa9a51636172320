"""The worker leaves a job at the head of the queue until it is shipped, so a crash loses none. Only one may run."""
import logging
import time

import redis

import worker
from common import stopping, summary


def work():
    while not stopping.is_set():
        try:
            worker.waiting.labels('orders').set(worker.queue.llen('orders'))
            job = worker.queue.lindex('orders', 0)
            if job is None:
                stopping.wait(.2)
                continue
            time.sleep(.3)  # Stands for making the label.
            status = worker.process(job.decode())
            if status == 'success':
                logging.info('shipped order %s', job.decode())
            worker.queue.lrem('orders', 1, job)
            worker.jobs.labels(status).inc()
        except redis.RedisError as error:
            logging.error('cannot read the queue: %s', summary(error))
            stopping.wait(1)


worker.work = work
