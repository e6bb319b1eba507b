"""Puts the title and description of a course from the programme into a mail's language.

Training stores such a course in the party's own language. A text that an officer has written or
changed has no translation, and stays as it is.
"""

from dataclasses import replace

from infra.contracts.occasions import OccasionDetails
from infra.programme.current import PROGRAMME


def translate_course(course: OccasionDetails, language: str) -> OccasionDetails:
    description = course.description and translate_course_text(course.description, language)
    title = translate_course_text(course.title, language)
    return replace(course, title=title, description=description)


def translate_course_text(text: str, language: str) -> str:
    known = [PROGRAMME.introduction.title] if PROGRAMME.introduction else []
    for course in PROGRAMME.courses.values():
        known += [course.title, course.description or {}]
    for translations in known:
        if translations.get(PROGRAMME.language) == text:
            return translations.get(language, text)
    return text
