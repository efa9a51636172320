"""A batch job that pays one supplier a second, from the first to the last. It keeps no record of its progress."""
import logging
import time

from common import call

logging.basicConfig(level=logging.INFO, format='%(asctime)s %(levelname)s %(message)s')
for number in range(3600):
    call('VENDOR_URL', f'/payouts/{number}', b'')
    logging.info('paid supplier %d', number)
    time.sleep(1)
