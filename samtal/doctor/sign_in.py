"""Checks the provider of party accounts."""

import click

from samtal.client import Client

ADVICE = {
    "SSLError": (
        "access does not trust the certificate of {issuer}. If it is from a private certificate "
        "authority, set REQUESTS_CA_BUNDLE for access: see docs/operating/configure.md"
    ),
    "ConnectionError": (
        "access cannot reach {issuer}. Check that the provider is running, and SAMTAL_OIDC_ISSUER"
    ),
    "TimeoutError": "{issuer} does not answer access in time. Check the provider and any firewall",
    "OSError": "access cannot call {issuer}. Check that it can read its REQUESTS_CA_BUNDLE",
    "other_issuer": (
        "{issuer} calls itself by another name. Copy issuer from its "
        "/.well-known/openid-configuration to SAMTAL_OIDC_ISSUER"
    ),
}
OTHER_ADVICE = (
    "{issuer} has no usable /.well-known/openid-configuration ({reason}). Check the provider, and "
    "SAMTAL_OIDC_ISSUER"
)


def check_provider(client: Client) -> str:
    """Let access call the provider, since its network, settings and certificates decide."""
    status = client.get("access", "/sign-in/provider")
    if status["issuer"] is None:
        return "none: people sign in with links"
    if status["reason"] is not None:
        raise click.ClickException(ADVICE.get(status["reason"], OTHER_ADVICE).format(**status))
    return f"access reaches {status['issuer']}"
