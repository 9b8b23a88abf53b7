# The names of 1.0 are hidden from editors, and from the site.
apiRules:
  - exclude:
      hasAttribute:
        uid: System.ComponentModel.EditorBrowsableAttribute
  - exclude:
      uidRegex: ^System\.(Object|ValueType|Attribute|Exception)$
      type: Type
