// Made by scripts/generate-documents from the OpenAPI document of metrics.
export const limits = {
  BaselineRequest: {"value": {"min": 0, "max": 9007199254740992}, "source": {"maxLength": 200}},
  BreakDownRequest: {"fixed": {"maxItems": 500}},
  GoalChange: {"target": {"min": 0, "max": 9007199254740992}, "local_target": {"min": 0, "max": 9007199254740992}},
  GoalSettings: {"target": {"min": 0, "max": 9007199254740992}, "local_target": {"min": 0, "max": 9007199254740992}},
  PartChange: {"unit": {"maxLength": 64}, "target": {"min": 0, "max": 9007199254740992}, "earlier": {"min": 0, "max": 9007199254740992}},
  PartRequest: {"unit": {"maxLength": 64}, "target": {"min": 0, "max": 9007199254740992}},
  PartsRequest: {"parts": {"maxItems": 500}},
  SelectionRequest: {"ids": {"maxItems": 1000}, "type": {"maxLength": 120}},
  TargetRequest: {"revision": {"maxLength": 16}, "target": {"min": 0, "max": 9007199254740992}},
  TargetsChange: {"goals": {"maxItems": 21}},
};
