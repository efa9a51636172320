version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      # Packages of one family must be upgraded together.
      aws:
        patterns: ['@aws-sdk/*', '@smithy/*']
      langchain:
        patterns: [langchain, '@langchain/*', openai]
      opentelemetry:
        patterns: ['@opentelemetry/*']
      vitest:
        patterns: [vitest, '@vitest/*']
      minor:
        update-types: [minor, patch]
        exclude-patterns: ['@aws-sdk/*', '@smithy/*', langchain, '@langchain/*', openai, '@opentelemetry/*', vitest, '@vitest/*']
    ignore:
      # Version 5 refuses YAML that Ansible reads.
      - dependency-name: js-yaml
        update-types: ['version-update:semver-major']
      # The types are those of the oldest supported Node.js.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/run]
    schedule:
      interval: monthly
