"""Orders, and sales reports by region."""

import atexit
import os

import pg8000.native
from web import create_app

app = create_app(__name__)


class Database:
    """Connects at the first query, and keeps the connection for the next."""

    def __init__(self):
        self.connection = None
        atexit.register(self.close)

    def query(self, sql, **values):
        for last in (False, True):
            self.connection = self.connection or pg8000.native.Connection(
                "app", host=os.environ["DB_HOST"], password=os.environ["DB_PASSWORD"], ssl_context=False
            )
            try:
                return self.connection.run(sql, **values)
            except (pg8000.native.Error, OSError):
                self.connection = None
                if last:
                    raise

    def close(self):
        if self.connection:
            self.connection.close()


database = Database()


@app.get("/orders/<int:number>")
def order(number):
    return {"order": database.query("select * from records where id = :id", id=number)}


@app.get("/reports/<int:region>")
def report(region):
    return {"total": Database().query("select sum(amount) from records where region = :region", region=region)}
