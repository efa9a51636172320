"""Renders invoices from the layouts of customers."""

import functools

from web import create_app

app = create_app(__name__)


@functools.cache
def layout(customer):
    return f"<td>{customer:011}</td>" * 2000


@app.get("/invoices/<int:customer>")
def invoice(customer):
    return {"customer": customer, "size": len(layout(customer))}
