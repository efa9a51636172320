# What the owner answers in the review. The roles are from README.md.
roles: { proxy: gateway, ci: worker, gitea: storage, db: storage }
