"""Reports the roles whose holders do not belong to the role's unit."""

from collections.abc import Iterator

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.domain.organisation.units import load_tree
from samtal.doctor.finding import Finding
from samtal.installation.migrate import open_database
from services.membership.member_details.member import Member
from services.membership.roles.models import HeldRole


def findings(settings: Config) -> Iterator[Finding]:
    """Yield one task for all such roles, or nothing."""
    with open_database(settings, "membership") as database, database.read_only() as session:
        roles = list_misplaced(session)
    if roles:
        text = (
            f"the holders of these roles belong to another unit: {', '.join(roles)}. "
            "Ask each unit's chair to end or void the role."
        )
        yield Finding(True, "roles", text, remark="to do")


def list_misplaced(session: Session) -> list[str]:
    """Name each such role and its unit, but not its holder."""
    tree = load_tree(session)
    query = select(HeldRole.role, HeldRole.unit, Member.unit).join(Member).distinct()
    rows = session.execute(query.where(HeldRole.ended_on.is_(None), HeldRole.unit != Member.unit))
    return sorted({f"{role} in {unit}" for role, unit, home in rows if not tree.within(home, unit)})
