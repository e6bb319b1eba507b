// Made by scripts/generate-documents from the OpenAPI document of mail.
export const limits = {
  ConfirmationRequest: {"message_ids": {"maxItems": 500}},
  CountRequest: {"interest": {"maxLength": 50}, "competence": {"maxLength": 50}, "unit": {"maxLength": 64}, "member_ids": {"maxItems": 1000}},
  Draft: {"unit": {"maxLength": 64}, "subject": {"maxLength": 200}, "text": {"maxLength": 20000}, "files": {"maxItems": 20}},
  FeeReminderRequest: {"unit": {"maxLength": 64}},
  FileRequest: {"name": {"maxLength": 200}},
  InvitationRequest: {"interest": {"maxLength": 50}, "competence": {"maxLength": 50}, "unit": {"maxLength": 64}, "member_ids": {"maxItems": 1000}, "text": {"maxLength": 2000}, "files": {"maxItems": 20}},
  LinkTokenRequest: {"token": {"maxLength": 100}},
  MailingRequest: {"interest": {"maxLength": 50}, "competence": {"maxLength": 50}, "unit": {"maxLength": 64}, "member_ids": {"maxItems": 1000}, "subject": {"maxLength": 200}, "text": {"maxLength": 20000}, "files": {"maxItems": 20}},
  PreferencesRequest: {"token": {"maxLength": 100}},
  PreviewRequest: {"text": {"maxLength": 20000}},
  SelectionRequest: {"ids": {"maxItems": 1000}, "type": {"maxLength": 120}},
  StepChoice: {"unit": {"maxLength": 64}, "steps": {"maxItems": 23}},
  TemplatePatch: {"subject": {"maxLength": 200}, "text": {"maxLength": 10000}},
  TemplateRequest: {"subject": {"maxLength": 200}, "text": {"maxLength": 10000}},
};
