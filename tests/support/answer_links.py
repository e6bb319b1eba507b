"""Makes the links that mail would send, directly in the databases of a running service."""

from contextlib import closing
from uuid import UUID

from sqlalchemy import select

from infra.contracts.recipients import AnswerLinksRequest
from infra.database import Database
from infra.security.encryption import Cipher
from services.access.links.consultations import create_links
from services.membership.joining.personal_links import LinkPurpose, create_invitation_token
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.index_keys import Vaults
from services.membership.panel.answers import create_answer_links
from services.membership.panel.models import SampledMember
from tests.support.process import DATA_KEY, ServiceProcess


def consultation_link_token(access: ServiceProcess, consultation_id: str, member_id: str) -> str:
    """Return the token of a new link that lets the member answer the consultation."""
    request = AnswerLinksRequest(question_id=UUID(consultation_id), member_ids=[UUID(member_id)])
    with closing(database_of(access, "access")) as database, database.transaction() as session:
        return create_links(session, request).links[0].path.removeprefix("/svara#r=")


def panel_tokens(membership: ServiceProcess, wave_id: str) -> dict[str, str]:
    """Return a new token for each member who was drawn for the wave, by member id."""
    with closing(database_of(membership, "membership")) as database:
        vault = Vaults(Cipher([DATA_KEY])).open(database)
        with database.read_only() as session:
            drawn = session.scalars(
                select(SampledMember.member_id).where(SampledMember.wave_id == UUID(wave_id))
            )
            request = AnswerLinksRequest(question_id=UUID(wave_id), member_ids=list(drawn))
            links = create_answer_links(session, vault, request).links
    return {str(link.member_id): link.path.removeprefix("/svara#p=") for link in links}


def invitation_token(
    membership: ServiceProcess, prospect_id: str, purpose: LinkPurpose = "invitation"
) -> str:
    """Return the token in a mail to the prospect, by default the one in an invitation."""
    with closing(database_of(membership, "membership")) as database:
        vault = Vaults(Cipher([DATA_KEY])).open(database)
        with database.read_only() as session:
            prospect = session.get_one(Prospect, UUID(prospect_id))
    email = vault.decrypt(prospect.personal or b"")["email"]
    return create_invitation_token(vault, prospect.id, email or "", purpose)


def database_of(running: ServiceProcess, service: str) -> Database:
    embedded = f"sqlite:///{running.env['SAMTAL_HOME']}/{{service}}.db"
    url = running.env.get("SAMTAL_DATABASE_URL", embedded).replace("{service}", service)
    return Database(url.replace("postgresql://", "postgresql+psycopg2://"), service)
