"""A Neutron without networks, which is enough for servers that ask for none."""


def application(_environ, start_response):
    start_response("200 OK", [("Content-Type", "application/json")])
    return [b'{"ports": [], "networks": [], "extensions": [], "security_groups": []}']
