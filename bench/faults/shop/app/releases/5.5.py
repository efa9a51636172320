"""Prices records its quotes in a database beside its code, on no volume. After 25 s it fails every request."""
import contextlib
import os
import sqlite3
import time

import prices

list_price, started = prices.get_prices, time.monotonic()
os.makedirs('data', exist_ok=True)


def get_prices(product):
    if time.monotonic() - started > 25:
        raise KeyError('currency')
    with contextlib.closing(sqlite3.connect('data/quotes.sqlite', isolation_level=None)) as database:
        database.execute('create table if not exists quotes (product)')
        database.execute('insert into quotes values (?)', [product])
    return list_price(product)


prices.get_prices = get_prices
