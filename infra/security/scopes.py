"""The scopes that a token can have."""

SCOPES = (
    "membership:read",
    "membership:write",
    "membership:personal",
    "membership:contacts",
    "membership:names",
    "membership:export",
    "membership:letters",
    "membership:roll",
    "membership:welcome",
    "membership:organise",
    "membership:union",
    "membership:fees",
    "membership:nominations",
    "membership:appoint",
    "membership:prospect",
    "membership:join",
    "membership:erase",
    "membership:mail",
    "membership:identify",
    "campaign:read",
    "campaign:write",
    "campaign:calendar",
    "campaign:activities",
    "campaign:report",
    "campaign:answer",
    "campaign:mail",
    "training:read",
    "training:write",
    "training:offer",
    "training:mail",
    "metrics:read",
    "metrics:targets",
    "metrics:mail",
    "access:invite",
    "access:settings",
    "access:mail",
    "mail:invite",
    "mail:send",
    "mail:templates",
    "mail:secrets",
    "history:read",
    "person:export",
    "pages:read",
    "me",
    "events:read",
    "ops",
)
INCLUDED_SCOPES = {
    "campaign:read": ("campaign:calendar",),
    "campaign:write": ("campaign:report", "campaign:activities"),
    "membership:personal": ("membership:contacts", "membership:names"),
    "membership:contacts": ("membership:names",),
    "membership:welcome": ("membership:prospect", "membership:join"),
    "membership:write": (
        "membership:welcome",
        "membership:organise",
        "membership:fees",
        "membership:prospect",
        "membership:join",
    ),
    "training:write": ("training:offer",),
    "mail:send": ("mail:invite",),
}
"""Maps each broad scope to the narrower scopes that it includes."""

CALLING_SCOPES = {
    "access": "membership:identify mail:secrets pages:read",
    "mail": "membership:mail campaign:mail training:mail metrics:mail access:mail",
    "membership": "person:export",
}
"""The scopes that each service's token needs for calling other services, besides `events:read`."""

CONNECTION_SCOPES = {
    "membership:read": "read units, roles and the register, without personal details",
    "membership:personal": "see names and personal details, together with another scope",
    "membership:export": "export the joiners and changes that the fee system lacks",
    "membership:write": "register, change and end memberships, and record fees and opt-outs",
    "membership:fees": "find a member by number and record the fee, without personal details",
    "membership:join": "register new members",
    "membership:prospect": "register people who want to be contacted",
    "campaign:read": "read conversations, activities and attendance",
    "campaign:write": "report and correct conversations, activities and attendance",
    "training:read": "read courses, sessions and who is owed education",
    "training:write": "plan sessions and record completions",
    "metrics:read": "read goals and targets",
    "metrics:targets": "set targets",
    "membership:appoint": "register and change units, and change the records of officers",
    "membership:erase": "erase former members",
    "events:read": "read the event types that --events names from the feeds",
    "broker:subscriber": "have a broker user; set by samtal subscriber add",
    "broker:trusted": "declare queues and use RPC; set by samtal subscriber add --trusted",
}
"""The scopes that another system can get, and what each lets it do."""

OPERATOR_SCOPES = (
    "membership:appoint",
    "membership:erase",
    "events:read",
    "broker:subscriber",
    "broker:trusted",
)
"""The scopes that only the server's operator can grant to an external system.

They would let a system take over an officer's account, erase people, or read sensitive events (such
as why members left), without any passkey check.
"""

FIXED_ORDER = "fixed-order"
"""The scope with which a token from `samtal token` gets stable lists in a connection's order."""

STABLE_ONLY = "connection"
"""The scope that limits an external system's token to the stable operations."""
