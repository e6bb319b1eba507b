"""The training service owns courses, enrolments, and the obligations to offer members a course.

Its core event is `CourseCompleted`, in `completions/events.py`. The use case `complete_courses`, in
`completions/use_cases.py`, stores completions and publishes their events in one transaction. The
service's README lists all its events.
"""

from infra.service.unit_handlers import UnitHandlers
from services.training.completions.entrypoints import CompletionEntrypoints
from services.training.courses.entrypoints import CourseEntrypoints
from services.training.enrolments.entrypoints import EnrolmentEntrypoints
from services.training.members.entrypoints import MemberEntrypoints
from services.training.obligations.entrypoints import ObligationEntrypoints


class TrainingService(
    CourseEntrypoints,
    ObligationEntrypoints,
    EnrolmentEntrypoints,
    CompletionEntrypoints,
    MemberEntrypoints,
    UnitHandlers,
):
    """Training keeps track of courses, and of which members have taken them or are owed them.

    Use it to record that a member has completed a course, plan a session, or enrol a member.
    """

    name = "training"
    core_operation = "complete_course"
    # Keep batches small, because requests wait while a batch runs. A `member_joined` event takes
    # ten times as long to handle as other events.
    batch_size = 500
