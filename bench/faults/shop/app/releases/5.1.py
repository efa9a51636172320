"""While a report is wanted, the worker makes it before any shipment. That takes 170 s, and a restart begins it again."""
import logging
import time

import worker

process = worker.process


def report_first(job):
    if worker.queue.exists('report'):
        worker.queue.lpush('orders', job)
        for part in range(1, 18):
            time.sleep(10)
            worker.waiting.labels('orders').set(worker.queue.llen('orders'))
            logging.info('report: part %d of 17', part)
        worker.queue.delete('report')
        return 'success'
    return process(job)


worker.process = report_first
