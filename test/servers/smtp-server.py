"""An aiosmtpd server on a free loopback port. It prints its port, and then each message as one line of JSON.

Arguments: the TLS mode (starttls, implicit or none), and the folder with server.pem and server.key.
With TLS it requires a login as `agent`, with the password or OAuth token `right`.
"""
import asyncio
import base64
import email
import email.policy
import json
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult

mode, folder = sys.argv[1:]
context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
context.load_cert_chain(f"{folder}/server.pem", f"{folder}/server.key")


class Handler:
    async def auth_XOAUTH2(self, server, args):
        is_right = base64.b64decode(args[1]) == b"user=agent\x01auth=Bearer right\x01\x01"
        return AuthResult(success=is_right, handled=False)

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("unknown@"):
            return "550 5.1.1 No such user"
        if address.startswith("greylisted@"):
            return "451 4.7.1 Try again later"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        received = {
            "to": envelope.rcpt_tos,
            "isEncrypted": server.transport.get_extra_info("ssl_object") is not None,
            "headers": {name.lower(): str(value) for name, value in message.items()},
            "text": message.get_content().replace("\r\n", "\n"),
        }
        print(json.dumps(received), flush=True)
        return "250 OK"


def authenticate(server, session, envelope, mechanism, given):
    return AuthResult(success=(given.login, given.password) == (b"agent", b"right"), handled=False)


def session():
    if mode == "none":
        return SMTP(Handler(), hostname="mail.test")
    starts_tls = mode == "starttls"
    return SMTP(
        Handler(),
        hostname="mail.test",
        tls_context=context if starts_tls else None,
        require_starttls=starts_tls,
        auth_require_tls=starts_tls,
        auth_required=True,
        authenticator=authenticate,
    )


async def main():
    loop = asyncio.get_running_loop()
    server = await loop.create_server(session, "127.0.0.1", 0, ssl=context if mode == "implicit" else None)
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()


asyncio.run(main())
