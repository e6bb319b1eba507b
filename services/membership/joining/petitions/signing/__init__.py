"""Signing a petition, which the signer confirms with a code that is mailed to them.

1. `forms` stores a form, which is a `Signature` row without `signed_on`.
2. `mails` sends the signer a code.
3. `codes` checks the code, which the signer types, or sends by following a link.
4. `confirming` turns the form into a signature, and counts it.
"""
