"""The worker takes 0.4 s to make each label."""
import time

import worker

book = worker.ship
worker.ship = lambda number: time.sleep(.4) or book(number)
