from datetime import timedelta
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Forbidden, NotFound
from infra.http import Raw, route
from infra.security.caller import Person
from services.access.browsers.cookies import with_cookie
from services.access.browsers.limits import Limit
from services.access.browsers.schemas import BrowserHeaders, EmptyRequest
from services.access.browsers.user_agents import describe_device
from services.access.dependencies import AccessBase
from services.access.passkeys import ceremonies, schemas, use_cases
from services.access.passkeys.models import Passkey
from services.access.posts.queries import held_posts, opens
from services.access.sessions.schemas import SignedIn
from services.access.sessions.use_cases import (
    Proof,
    check_caller,
    choose_unit,
    lock_member,
    open_session,
)

CLIENT_LIMIT = Limit("challenges of a client", 300, timedelta(minutes=10))


class PasskeyRoutes(AccessBase):
    @route("POST", "/sign-in/passkey/options", None)
    def begin_passkey_sign_in(
        self, headers: BrowserHeaders, body: EmptyRequest
    ) -> schemas.PasskeyOptions:
        """Get the options for `navigator.credentials.get`.

        A client can ask 300 times in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        CLIENT_LIMIT.count_client(self.database, self.settings)
        with self.database.transaction() as session:
            options = ceremonies.authentication_options(session, self.settings.site)
        return schemas.PasskeyOptions(options=options)

    @route("POST", "/sign-in/passkey", None, response=SignedIn)
    def sign_in_with_passkey(
        self, headers: BrowserHeaders, body: schemas.PasskeySignInRequest
    ) -> Raw:
        """Sign in with a passkey, for 12 hours. For five minutes, this is also a confirmation."""
        headers.check_site()
        with self.database.transaction() as session:
            key = use_cases.authenticate(session, self.settings.site, body.credential)
            proof = Proof(key.member_id, "passkey", key.reach, key.id, body.is_own_device)
            header = open_session(session, self.settings, headers, proof)
        return with_cookie(SignedIn(member_id=proof.member_id), header)

    @route("GET", "/me/passkeys", "me", response=schemas.OwnPasskey)
    def list_own_passkeys(self) -> Page[Passkey]:
        """List the caller's passkeys, oldest first."""
        person = self.caller.require_person()
        with self.database.read_only() as session:
            check_caller(session, self.caller)
            return Page(use_cases.passkeys_of(session, person.member_id), None)

    @route("POST", "/me/passkeys/options", "me")
    def begin_own_passkey(self, body: EmptyRequest) -> schemas.PasskeyOptions:
        """Get the options for `navigator.credentials.create`. Needs a confirmation."""
        member_id = self.caller.require_person().member_id
        self.caller.require_confirmation()
        name = next((each.name for each in self.identities([member_id], named=True)), None)
        with self.database.transaction() as session:
            self._reach_of_new_passkey(session)
            existing = use_cases.passkeys_of(session, member_id)
            options = ceremonies.registration_options(
                session, self.settings.site, member_id, name or "Samtal", existing
            )
        return schemas.PasskeyOptions(options=options)

    @route("POST", "/me/passkeys", "me", response=schemas.OwnPasskey)
    def add_own_passkey(self, headers: BrowserHeaders, body: schemas.CredentialRequest) -> Passkey:
        """Add a passkey for the posts that this session opens. Needs a confirmation."""
        member_id = self.caller.require_person().member_id
        with self.database.transaction() as session:
            reach = self._reach_of_new_passkey(session)
            verified = ceremonies.verify_registration(session, self.settings.site, body.credential)
            device = describe_device(headers.user_agent)
            return use_cases.add_passkey(session, member_id, reach, verified, device)

    @route("POST", "/me/passkeys/<uuid:passkey_id>/remove", "me")
    def remove_own_passkey(self, passkey_id: UUID, body: EmptyRequest) -> EmptyRequest:
        """Remove one of the caller's passkeys, and end its sessions. Needs a confirmation."""
        with self.database.transaction() as session:
            person = self._lock_confirmed(session)
            passkey = session.get(Passkey, passkey_id)
            if passkey is None or passkey.member_id != person.member_id:
                raise NotFound("You have no such passkey. It may have been removed already.")
            if not opens(self.units.tree(session), person.reach, passkey.reach):
                raise Forbidden("That passkey opens higher posts. Sign in with one that does too.")
            use_cases.remove_passkeys(session, Passkey.id == passkey_id)
        return body

    def _lock_confirmed(self, session: Session) -> Person:
        person: Person = self.caller.require_person()
        self.caller.require_confirmation()
        lock_member(session, person.member_id)
        check_caller(session, self.caller)
        return person

    def _reach_of_new_passkey(self, session: Session) -> str:
        person, tree = self._lock_confirmed(session), self.units.tree(session)
        reach = choose_unit(tree, person.reach, held_posts(session, tree, person.member_id), None)
        if reach is None:
            raise Forbidden("Passkeys are for posts, and this session opens none. Use a code.")
        return reach
