"""The worker acknowledges a shipped job once the ledger has it, and pauses at 20 that are not. A start takes those again."""
import logging
import threading

import redis

import worker
from common import query, stopping, summary

WINDOW = 20
shipped = []


def start():
    worker.await_database()
    query('create table if not exists ledger (number bigint)')
    count = 0
    while worker.queue.lmove('unacknowledged', 'orders', 'RIGHT', 'LEFT'):
        count += 1
    logging.info('requeued %d unacknowledged jobs', count)


def acknowledge():
    if jobs := shipped[:]:
        query('insert into ledger select unnest(%s)', [int(job) for job in jobs])
    for job in jobs:
        worker.queue.lrem('unacknowledged', 1, job)
        shipped.remove(job)


def try_to_acknowledge():
    try:
        acknowledge()
    except Exception as error:
        logging.error('cannot record %d shipped jobs, which stay unacknowledged: %s', len(shipped), summary(error))


def keep_acknowledging():
    while not stopping.wait(1):
        try_to_acknowledge()


def take():
    worker.waiting.labels('orders').set(worker.queue.llen('orders'))
    if len(shipped) >= WINDOW:
        logging.warning('paused: %d of %d jobs in flight', len(shipped), WINDOW)
        stopping.wait(3)
    elif job := worker.queue.blmove('orders', 'unacknowledged', 1):
        status = worker.process(job.decode())
        worker.jobs.labels(status).inc()
        if status == 'success':
            shipped.append(job)
        else:
            worker.queue.lrem('unacknowledged', 1, job)


def work():
    recorder = threading.Thread(target=keep_acknowledging)
    recorder.start()
    while not stopping.is_set():
        try:
            take()
        except redis.RedisError as error:
            logging.error('cannot read the queue: %s', summary(error))
            stopping.wait(1)
    recorder.join()
    try_to_acknowledge()


def get_health():
    if len(shipped) >= WINDOW:
        raise RuntimeError('the consumer is not taking jobs')
    return 'ok'


worker.start, worker.work, worker.get_health = start, work, get_health
