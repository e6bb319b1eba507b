"""Checks that people can sign in: the site's URL, that the party has a chair, single sign-on."""

import re

import click

from samtal.client import Client

PASSKEY_ORIGIN = re.compile(r"(https://([\w-]+\.)*[^\W\d][\w-]*|http://localhost)(:\d+)?")
"""The origins at which browsers offer passkeys: HTTPS with a host name, or localhost."""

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


def check_address(client: Client) -> str:
    """Return the site's URL. Raises ClickException if passkeys do not work there."""
    address: str = client.get("access", "/sign-in")["address"]
    if not PASSKEY_ORIGIN.fullmatch(address):
        raise click.ClickException(
            f"passkeys do not work at {address}. Set SAMTAL_PUBLIC_URL to https:// with a host "
            "name and no path, or to http://localhost:PORT. Then restart access and mail"
        )
    return address


def check_chair(client: Client) -> str:
    if client.get("access", "/sign-in")["has_chair"]:
        return "the party has one"
    return "none yet, so nobody can appoint officers. Run: samtal setup"


def check_provider(client: Client) -> str:
    """Check that the access service can reach the single sign-on provider."""
    status = client.get("access", "/sign-in/provider")
    if status["issuer"] is None:
        return "none: people sign in with passkeys and mailed codes"
    if status["reason"] is not None:
        raise click.ClickException(ADVICE.get(status["reason"], OTHER_ADVICE).format(**status))
    return f"access reaches {status['issuer']}"


def check_matching(client: Client) -> str:
    """Report missing and duplicate member numbers, which prevent single sign-on. Never fails."""
    matching = client.get("membership", "/single-sign-on-matching")
    result = f"single sign-on matches on {matching['field']}"
    if matching["missing"]:
        result += f". Members without one: {matching['missing']}. Import the register's numbers"
    if matching["repeated"]:
        result += f". Numbers that several members have: {matching['repeated']}. See the duplicates"
    return result
