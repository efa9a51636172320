# What the owner answers in the review. The roles are from README.md.
roles: { portal: worker, c1: worker, c2: worker, slurmdbd: worker, slurmctld: storage }
