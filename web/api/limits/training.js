// Made by scripts/generate-documents from the OpenAPI document of training.
export const limits = {
  CompletionIds: {"completion_ids": {"maxItems": 1000}},
  CompletionsBatch: {"items": {"maxItems": 1000}},
  ConversationOffers: {"offers": {"maxItems": 3}, "replaces": {"maxItems": 3}},
  CourseChange: {"title": {"maxLength": 200}, "description": {"maxLength": 20000}, "partner_names": {"maxItems": 20, "items": {"maxLength": 100}}, "link": {"maxLength": 500}, "required": {"maxItems": 20}, "earlier_required": {"maxItems": 20}},
  CourseRequest: {"title": {"maxLength": 200}, "unit": {"maxLength": 64}, "description": {"maxLength": 20000}, "partner_names": {"maxItems": 20, "items": {"maxLength": 100}}, "required": {"maxItems": 20}, "link": {"maxLength": 500}},
  EnrolRequest: {"member_ids": {"maxItems": 1000}},
  IntroductionRequest: {"texts": {"items": {"maxLength": 10000}}},
  OfferIds: {"offer_ids": {"maxItems": 1000}},
  OffersBatch: {"items": {"maxItems": 1000}},
  OpeningRequest: {"unit": {"maxLength": 64}, "most": {"min": 1, "max": 9007199254740991}},
  SelectionRequest: {"ids": {"maxItems": 1000}, "type": {"maxLength": 120}},
  SessionChange: {"municipality": {"maxLength": 64}, "address": {"maxLength": 200}, "link": {"maxLength": 500}, "capacity": {"min": 1, "max": 10000}},
  SessionReport: {"completions": {"maxItems": 1000}},
  SessionRequest: {"unit": {"maxLength": 64}, "municipality": {"maxLength": 64}, "address": {"maxLength": 200}, "link": {"maxLength": 500}, "capacity": {"min": 1, "max": 10000}},
};
