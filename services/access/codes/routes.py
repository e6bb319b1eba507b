from uuid import UUID

from sqlalchemy import delete

from infra.errors import Invalid, invalid
from infra.http import Raw, route
from infra.validation.schema import from_attributes
from services.access.browsers.cookies import Cookie, with_cookie
from services.access.browsers.schemas import BrowserHeaders, EmptyRequest
from services.access.codes import schemas, use_cases
from services.access.codes.models import SignInCode
from services.access.dependencies import AccessBase
from services.access.sessions.use_cases import Proof, open_session

COOKIE = Cookie("samtal_code")


class CodeRoutes(AccessBase):
    @route("POST", "/sign-in/code", None, response=EmptyRequest)
    def send_sign_in_code(self, headers: BrowserHeaders, body: schemas.CodeRequest) -> Raw:
        """Mail a code of six digits, which works in this browser for 15 minutes.

        The response is the same if the address is no member's. An address gets at most five codes
        an hour and ten a day, and a client 60 in ten minutes. Further requests get status 429.
        """
        headers.check_site()
        use_cases.CLIENT_LIMIT.count_client(self.database, self.settings)
        address = self.find_address_owners(body.email)
        with self.database.transaction() as session:
            for limit in use_cases.ADDRESS_LIMITS:
                limit.count(session, self.settings, address.mark)
            cookie = COOKIE.read(self.settings, headers)
            cookie, message = use_cases.create_code(session, cookie, address.owners)
        self.send_secret(message)
        return with_cookie(EmptyRequest(), COOKIE.header(self.settings, cookie, message.expires_at))

    @route("POST", "/sign-in/code/verify", None, response=schemas.VerifyResponse)
    def verify_sign_in_code(self, headers: BrowserHeaders, body: schemas.VerifyRequest) -> Raw:
        """Sign in with a mailed code. The session opens the member's own pages, and no post.

        The problem of a wrong code has `attempts_left`. At 0, ask for a new code.
        """
        headers.check_site()
        with self.database.transaction() as session:
            cookie = COOKIE.read(self.settings, headers)
            code, attempts_left = use_cases.try_code(session, cookie, body.code)
        if code is None:
            raise _wrong_code(attempts_left)
        ids = [UUID(each) for each in code.owners if body.member_id in (None, UUID(each))]
        if not ids:
            raise invalid("member_id", "Choose one of the people that the first response listed.")
        members = [
            member
            for member in self.identities(ids, named=len(ids) > 1)
            if str(member.address_id) == code.owners[str(member.member_id)]
        ]
        if len(members) > 1:
            people = [from_attributes(schemas.NamedMember, member) for member in members]
            return with_cookie(schemas.VerifyResponse(is_signed_in=False, people=people), {})
        with self.database.transaction() as session:
            used = delete(SignInCode).where(SignInCode.browser == code.browser)
            if not members or code.id not in session.scalars(used.returning(SignInCode.id)).all():
                raise _wrong_code(0)
            proof = Proof(members[0].member_id, "code")
            header = open_session(session, self.settings, headers, proof)
        return with_cookie(schemas.VerifyResponse(is_signed_in=True, people=[]), header)


def _wrong_code(attempts_left: int) -> Invalid:
    remedy = "Check it, and try again." if attempts_left else "Ask for a new one."
    problem = invalid("code", f"The code is wrong, used or too old. {remedy}")
    problem.more["attempts_left"] = attempts_left
    return problem
