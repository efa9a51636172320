"""When the vendor answers 429, the worker waits as long as it is asked to. 1.0 tries again every second."""
import logging

import worker

book = worker.ship


def ship(number):
    try:
        book(number)
    except ConnectionError as error:
        if getattr(error.__cause__, 'code', None) == 429:
            seconds = int(error.__cause__.headers['Retry-After'])
            logging.warning('rate limited by the vendor; waiting %d s (Retry-After)', seconds)
            worker.stopping.wait(seconds)
        raise


worker.ship = ship
