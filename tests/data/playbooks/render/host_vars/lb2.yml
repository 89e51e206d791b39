# The mistake that hacc has to find.
router_id: 52
