# What is hidden from editors is hidden from the site too.
apiRules:
  - exclude:
      hasAttribute:
        uid: System.ComponentModel.EditorBrowsableAttribute
  - exclude:
      uidRegex: ^System\.(Object|ValueType|Attribute|Exception)$
      type: Type
