"""The scopes that a token can have."""

SCOPES = (
    "membership:read",
    "membership:write",
    "membership:personal",
    "membership:contacts",
    "membership:names",
    "membership:export",
    "membership:welcome",
    "membership:organise",
    "membership:union",
    "membership:appoint",
    "membership:prospect",
    "membership:join",
    "membership:erase",
    "membership:mail",
    "membership:identify",
    "campaign:read",
    "campaign:write",
    "campaign:report",
    "campaign:answer",
    "campaign:mail",
    "training:read",
    "training:write",
    "training:offer",
    "training:mail",
    "metrics:read",
    "metrics:targets",
    "access:invite",
    "access:settings",
    "access:mail",
    "mail:invite",
    "mail:send",
    "mail:templates",
    "mail:secrets",
    "history:read",
    "person:export",
    "me",
    "events:read",
    "ops",
)
INCLUDED_SCOPES = {
    "campaign:write": ("campaign:report",),
    "membership:personal": ("membership:contacts", "membership:names"),
    "membership:contacts": ("membership:names",),
    "membership:welcome": ("membership:prospect", "membership:join"),
    "membership:write": (
        "membership:welcome",
        "membership:organise",
        "membership:prospect",
        "membership:join",
    ),
    "training:write": ("training:offer",),
    "mail:send": ("mail:invite",),
}
"""Maps each broad scope to the narrower scopes that it includes."""

CALLING_SCOPES = {
    "access": "membership:identify mail:secrets",
    "mail": "membership:mail campaign:mail training:mail access:mail",
    "membership": "person:export",
}
"""The scopes that a service's own token has for its calls, beside `events:read`."""
