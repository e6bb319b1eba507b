"""The scopes that a token can have, and who can get which.

Each route and internal call names the scope that it needs. An officer's scopes follow from their
roles, another system's from its connection, and a service's from CALLING_SCOPES.
"""

SCOPES = (
    "membership:read",  # Read units, roles and the register, without personal details.
    "membership:units",  # Read units and the vocabulary.
    "membership:write",  # Register, change and end memberships.
    "membership:personal",  # See all personal details.
    "membership:contacts",  # See names and contact details.
    "membership:names",  # See names.
    "membership:export",  # Export joiners and changes for the fee system.
    "membership:letters",  # Export letters to print.
    "membership:roll",  # Export the voting roll.
    "membership:welcome",  # Follow up new members and prospects.
    "membership:organise",  # Handle commitments, proposals and the member panel.
    "membership:union",  # Read and set union contacts.
    "membership:fees",  # Record fees.
    "membership:nominations",  # Read what the nominating committee sees.
    "membership:appoint",  # Change units and the records of officers.
    "membership:prospect",  # Register prospects.
    "membership:join",  # Pass on applications.
    "membership:register",  # Register people who have just joined.
    "membership:erase",  # Erase former members.
    "membership:mail",  # The mail service's internal calls, like each `:mail` below.
    "membership:identify",  # The access service asks who is signing in.
    "campaign:read",  # Read conversations, activities and attendance.
    "campaign:write",  # Report and correct them.
    "campaign:calendar",  # Read activities.
    "campaign:activities",  # Plan activities and record attendance.
    "campaign:report",  # Report conversations and doors.
    "campaign:counters",  # Log, read and void reports for the party's own counters.
    "campaign:answer",  # Answer a consultation.
    "campaign:mail",
    "training:read",  # Read courses, sessions and obligations.
    "training:write",  # Plan sessions and record completions.
    "training:offer",  # Record offers.
    "training:mail",
    "metrics:read",  # Read goals and targets.
    "metrics:targets",  # Set targets.
    "metrics:mail",
    "access:invite",  # Manage canvass links and their sessions.
    "access:settings",  # Manage connections and webhooks.
    "access:webhook",  # See and retry a webhook. Every connection can do so with its own.
    "access:mail",
    "mail:invite",  # Send invitations.
    "mail:send",  # Send mailings.
    "mail:templates",  # Edit the mail templates.
    "mail:secrets",  # The access service has codes and secret links mailed.
    "history:read",  # Read a member's or prospect's history.
    "person:export",  # The membership service collects a person's data from the others.
    "pages:read",  # The access service fetches the content of the public pages.
    "me",  # A member's own pages.
    "events:read",  # Read the event feeds.
    "ops",  # Operate the services, for example retry dead letters.
)
"""The scopes that routes and internal calls can require.

A token can also carry the `broker:` scopes, FIXED_ORDER and STABLE_ONLY, which are defined below.
"""

INCLUDED_SCOPES = {
    "campaign:read": ("campaign:calendar",),
    "campaign:write": ("campaign:report", "campaign:activities"),
    "membership:personal": ("membership:contacts", "membership:names"),
    "membership:contacts": ("membership:names",),
    "membership:read": ("membership:units",),
    "membership:join": ("membership:units",),
    "membership:register": ("membership:units",),
    "membership:welcome": (
        "membership:prospect",
        "membership:join",
        "membership:register",
        "membership:units",
    ),
    "membership:write": (
        "membership:welcome",
        "membership:organise",
        "membership:fees",
        "membership:prospect",
        "membership:join",
        "membership:register",
        "membership:units",
    ),
    "training:write": ("training:offer",),
    "mail:send": ("mail:invite",),
    "access:settings": ("access:webhook",),
    "connection": ("access:webhook",),  # STABLE_ONLY, which every connection's token has.
}
"""Maps each broad scope to the narrower scopes that it includes.

A token's scopes are looked up only once, so an entry must also list what its own scopes include.
"""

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
    "membership:write": "register, change, end and restore memberships; record fees and opt-outs",
    "membership:fees": "find a member by number, record the fee, and reinstate a late payer",
    "membership:join": "pass on applications, and list units and interests",
    "membership:register": "register accepted members, and so learn who is a member already",
    "membership:prospect": "register people who want to be contacted",
    "campaign:read": "read conversations, activities and attendance",
    "campaign:write": "report and correct conversations, activities and attendance",
    "campaign:counters": "log, read and void reports for the party's own counters",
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
"""Marks a token from `samtal token`, whose holder may copy lists page by page.

In the stable API, such a token gets lists sorted by primary key, as a connection does, so that no
row moves to another page while it reads.
"""

STABLE_ONLY = "connection"
"""Marks the token of a connection, which may call only the routes of the stable API."""
