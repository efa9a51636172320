# What the owner answers in the review. The accounts are those of app/image/prepare.
roles: { gearmand: storage }
credentials:
  READER_USER: printf portal
  READER_PASSWORD: printf example
  ADMIN_USER: printf admin
  ADMIN_PASSWORD: printf example
