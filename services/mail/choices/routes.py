from infra.http import route
from infra.organisation.merges import follow_merges
from infra.service import Service
from infra.validation.schema import provided_fields
from services.mail.choices.models import MergedPerson
from services.mail.choices.schemas import Choices, ChoicesPatch
from services.mail.choices.use_cases import lock_choices, read_choices, save_choices


class ChoiceRoutes(Service):
    @route("GET", "/me/choices", "me")
    def get_my_choices(self) -> Choices:
        """Get the choices of the member who has signed in."""
        with self.database.read_only() as session:
            return Choices(**read_choices(session, self.caller.require_person().member_id))

    @route("PATCH", "/me/choices", "me")
    def update_my_choices(self, body: ChoicesPatch) -> Choices:
        """Change the choices of the member who has signed in."""
        own_id = self.caller.require_person().member_id
        with self.database.transaction() as session:
            lock_choices(session)
            member_id = follow_merges(session, MergedPerson, [own_id])[own_id].last_id
            save_choices(session, member_id, provided_fields(body))
            return Choices(**read_choices(session, member_id))
