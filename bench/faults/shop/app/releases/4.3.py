"""Prices asks the vendor for a quote, and falls back on the last one in memory. One product in six needs a fresh one."""
import logging
import time

import prometheus_client as metrics

import prices
from common import call

lookups = metrics.Counter('cache_lookups', 'Lookups of a quote', ['result'])
quotes = {}
list_price = prices.get_prices


def quote(product):
    call('VENDOR_URL', f'/quotes/{product}', b'')
    return list_price(product)


def get_prices(product):
    if product % 6 == 5:
        return quote(product)
    cents, fetched = quotes.get(product, (None, float('-inf')))
    age = time.monotonic() - fetched
    if age < 20:
        lookups.labels('hit').inc()
        return cents
    try:
        cents = quote(product)
    except ConnectionError as error:
        if cents is None:
            lookups.labels('miss').inc()
            raise
        logging.warning('serving a cached quote that is %d s old: %s', age, error)
        lookups.labels('stale').inc()
        return cents
    lookups.labels('miss').inc()
    quotes[product] = cents, time.monotonic()
    return cents


prices.get_prices = get_prices
