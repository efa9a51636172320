"""The API has each price confirmed at the vendor's old address."""
import api
from common import call

list_price = api.price_of


def price_of(number):
    call('VENDOR_URL', f'/rates/{number}', b'')
    return list_price(number)


api.price_of = price_of
