"""What the team's Flask services share: logging, a health route and a server."""

import logging
import signal
import sys

import flask
import waitress


def create_app(name):
    logging.basicConfig(level="INFO", format="%(asctime)s %(levelname)s %(message)s")
    app = flask.Flask(name)
    app.add_url_rule("/health", "health", lambda: {"status": "ok"})

    @app.after_request
    def log_request(response):
        if flask.request.path != "/health":
            app.logger.info("%s %s %d", flask.request.method, flask.request.path, response.status_code)
        return response

    return app


def serve(app):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    waitress.serve(app, port=8000)
